/** Change requests, approvals and freeze windows. */
@NullMarked
package dev.muster.config.review;

import org.jspecify.annotations.NullMarked;

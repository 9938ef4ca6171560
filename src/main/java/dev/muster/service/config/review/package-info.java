/** Change requests and their reviews. */
@NullMarked
package dev.muster.service.config.review;

import org.jspecify.annotations.NullMarked;

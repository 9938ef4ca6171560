/** The stored form of change requests, and the approvals and freezes that a namespace requires. */
@NullMarked
package dev.muster.config.review;

import org.jspecify.annotations.NullMarked;

/** Applications: the items that each one reads, and what a change means for them. */
@NullMarked
package dev.muster.config.application;

import org.jspecify.annotations.NullMarked;

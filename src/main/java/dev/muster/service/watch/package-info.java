/** Consistent reads, long polls and change streams. */
@NullMarked
package dev.muster.service.watch;

import org.jspecify.annotations.NullMarked;

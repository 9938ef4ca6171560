/** The stored form of a namespace's Spring labels, which share their files, and how it is read. */
@NullMarked
package dev.muster.config.label;

import org.jspecify.annotations.NullMarked;

/** Registration and discovery. Not part of the API. */
@NullMarked
package dev.muster.spring.discovery;

import org.jspecify.annotations.NullMarked;

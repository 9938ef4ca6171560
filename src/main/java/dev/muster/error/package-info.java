/** The error codes of the API, and the exception that carries them. */
@NullMarked
package dev.muster.error;

import org.jspecify.annotations.NullMarked;

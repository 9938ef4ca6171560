/** Strict JSON for requests, with errors that name the invalid field. */
@NullMarked
package dev.muster.format.json;

import org.jspecify.annotations.NullMarked;

/** JSON Schema validation. */
@NullMarked
package dev.muster.format.schema;

import org.jspecify.annotations.NullMarked;

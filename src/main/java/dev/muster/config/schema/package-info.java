/** Syntax and schema validation of items. */
@NullMarked
package dev.muster.config.schema;

import org.jspecify.annotations.NullMarked;

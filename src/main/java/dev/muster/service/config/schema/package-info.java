/** Schema management and validation results. */
@NullMarked
package dev.muster.service.config.schema;

import org.jspecify.annotations.NullMarked;

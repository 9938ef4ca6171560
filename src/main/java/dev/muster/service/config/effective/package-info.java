/** Effective configuration: merging, previews and key searches. */
@NullMarked
package dev.muster.service.config.effective;

import org.jspecify.annotations.NullMarked;

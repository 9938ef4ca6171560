/** Promotion between namespaces. */
@NullMarked
package dev.muster.service.config.promotion;

import org.jspecify.annotations.NullMarked;

/** Import, export and copy. */
@NullMarked
package dev.muster.service.config.transfer;

import org.jspecify.annotations.NullMarked;

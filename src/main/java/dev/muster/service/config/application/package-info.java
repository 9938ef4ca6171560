/** Applications, their processes and the items that these reject. */
@NullMarked
package dev.muster.service.config.application;

import org.jspecify.annotations.NullMarked;

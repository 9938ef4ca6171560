/** The change requests that concern one caller, across namespaces. */
@NullMarked
package dev.muster.service.config.inbox;

import org.jspecify.annotations.NullMarked;

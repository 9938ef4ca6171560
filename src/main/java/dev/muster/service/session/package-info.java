/** Sessions and the streams that keep them alive. */
@NullMarked
package dev.muster.service.session;

import org.jspecify.annotations.NullMarked;

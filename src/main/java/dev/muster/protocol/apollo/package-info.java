/** The client API of Apollo's config and meta services. */
@NullMarked
package dev.muster.protocol.apollo;

import org.jspecify.annotations.NullMarked;

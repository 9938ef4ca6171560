/** What the {@code muster} command needs to act for another program. Not a supported API. */
@NullMarked
package dev.muster.client.internal.agent;

import org.jspecify.annotations.NullMarked;

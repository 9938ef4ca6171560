/** An application that knows nothing of Muster, and uses HTTP clients in the common ways. */
@NullMarked
package dev.muster.bank;

import org.jspecify.annotations.NullMarked;

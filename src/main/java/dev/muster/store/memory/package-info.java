/** How a node divides its heap and sockets. The state machine must not depend on this. */
@NullMarked
package dev.muster.store.memory;

import org.jspecify.annotations.NullMarked;

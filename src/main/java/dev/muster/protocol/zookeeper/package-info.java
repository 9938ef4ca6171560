/**
 * The ZooKeeper 3.9 client protocol: framing, the handshake, request ordering and four-letter
 * commands. {@link dev.muster.compat.zookeeper.ZnodeService} implements the requests.
 */
@NullMarked
package dev.muster.protocol.zookeeper;

import org.jspecify.annotations.NullMarked;

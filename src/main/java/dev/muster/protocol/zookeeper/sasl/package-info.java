/** SASL authentication of ZooKeeper clients, using the JDK's DIGEST-MD5 and GSSAPI mechanisms. */
@NullMarked
package dev.muster.protocol.zookeeper.sasl;

import org.jspecify.annotations.NullMarked;

/** Creates, configures and deletes namespaces. */
@NullMarked
package dev.muster.config.namespace;

import org.jspecify.annotations.NullMarked;

/** The extension's build steps. */
@NullMarked
package dev.muster.quarkus.deployment;

import org.jspecify.annotations.NullMarked;

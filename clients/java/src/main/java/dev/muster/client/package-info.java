/**
 * The Muster Java client for configuration, service discovery and coordination. Start with {@link
 * dev.muster.client.Muster}.
 *
 * <p>The public types of this package are the API. The {@code internal} subpackages are not, and
 * can change in any release.
 *
 * <p>The package-private classes here implement the API. They stay in this package because they use
 * the package-private constructors of its types. The subpackages never depend on this package.
 */
@NullMarked
package dev.muster.client;

import org.jspecify.annotations.NullMarked;

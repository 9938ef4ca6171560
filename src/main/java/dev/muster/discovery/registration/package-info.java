/** Writes to instances: registration, lease renewal, drains, overrides and host maintenance. */
@NullMarked
package dev.muster.discovery.registration;

import org.jspecify.annotations.NullMarked;

/** The stored instances and settings of services, and the selection of instances for consumers. */
@NullMarked
package dev.muster.discovery.catalog;

import org.jspecify.annotations.NullMarked;

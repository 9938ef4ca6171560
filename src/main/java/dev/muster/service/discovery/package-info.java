/** Service registration, lookup and traffic control. */
@NullMarked
package dev.muster.service.discovery;

import org.jspecify.annotations.NullMarked;

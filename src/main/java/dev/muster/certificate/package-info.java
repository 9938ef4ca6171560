/** Reads X.509 certificates, and decides when they need renewal. */
@NullMarked
package dev.muster.certificate;

import org.jspecify.annotations.NullMarked;

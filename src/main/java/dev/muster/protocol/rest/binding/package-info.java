/** Strict binding of parameters, headers and bodies to resource methods. */
@NullMarked
package dev.muster.protocol.rest.binding;

import org.jspecify.annotations.NullMarked;

/** The operations that every protocol calls, and the policy that applies to all of them. */
@NullMarked
package dev.muster.service;

import org.jspecify.annotations.NullMarked;

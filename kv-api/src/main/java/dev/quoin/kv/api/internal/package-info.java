/**
 * What the API's own classes ask of a store beyond the API. It is not for applications, and may
 * change in any release.
 */
@NullMarked
package dev.quoin.kv.api.internal;

import org.jspecify.annotations.NullMarked;

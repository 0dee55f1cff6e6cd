/**
 * Stores application objects as JSON; see {@link dev.quoin.kv.json.JsonCodec}. Depends on kv-api
 * and Jackson.
 */
@NullMarked
package dev.quoin.kv.json;

import org.jspecify.annotations.NullMarked;

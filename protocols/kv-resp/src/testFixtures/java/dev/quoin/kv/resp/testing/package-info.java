/** Test fixtures of the text protocols. The tests of kv-transport-netty compile them too. */
package dev.quoin.kv.resp.testing;

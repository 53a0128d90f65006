/** Guards the API that the manual promises. It is here because only this module has both the client and the kit. */
package io.apogeemq.testkit.api;

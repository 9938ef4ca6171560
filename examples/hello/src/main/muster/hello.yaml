greeting: Hello from Muster
